import { type Option, option } from './load.ts';
import * as schema from './schemas.ts';

export function textOption(
  row: Pick<Option, 'flag' | 'value' | 'help' | 'withoutSecret'>,
): Option<typeof schema.optionalText> {
  return option({ ...row, default: '', schema: schema.optionalText });
}

export function flagOption(row: Pick<Option, 'flag' | 'help'>): Option<typeof schema.flag> {
  return option({ ...row, value: 'BOOL', default: 'false', schema: schema.flag });
}
