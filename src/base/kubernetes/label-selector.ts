/** The syntax of `kubectl -l`: https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/ */
import { UsageError } from '../foundation/errors.ts';

export interface LabelRequirement {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
  readonly values: string[];
}

const existence = /^(!?)\s*([\w./-]+)$/;
const equality = /^([\w./-]+)\s*(==?|!=)\s*([^=!()\s]*)$/;
const membership = /^([\w./-]+)\s+(in|notin)\s*\(([\w.,\s-]*)\)$/;
const commaOutsideParentheses = /,(?![^()]*\))/;

/** `app=payments,tier in (web,api),!canary`. A pod must meet all requirements. @throws UsageError */
export function readSelector(text = ''): readonly LabelRequirement[] {
  if (text.trim() === '') return [];
  return text.split(commaOutsideParentheses).map((part) => readRequirement(part.trim()));
}

function readRequirement(text: string): LabelRequirement {
  const [, not, name] = existence.exec(text) ?? [];
  if (name !== undefined) return { key: name, operator: not ? 'DoesNotExist' : 'Exists', values: [] };
  const [, key, operator, values = ''] = equality.exec(text) ?? membership.exec(text) ?? [];
  if (key === undefined) {
    throw new UsageError(`--selector: "${text}" is not a label requirement`, {
      remedy: 'write KEY=VALUE, KEY!=VALUE, KEY in (A,B), KEY notin (A,B), KEY or !KEY, separated by commas',
    });
  }
  return {
    key,
    operator: operator === '!=' || operator === 'notin' ? 'NotIn' : 'In',
    values: values.split(',').map((value) => value.trim()),
  };
}
