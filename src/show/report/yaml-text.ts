import { Document, Scalar, visit } from 'yaml';

/** Kubernetes reads YAML 1.1, in which U+0085, U+2028 and U+2029 also end a line. */
export const unprintable = /[\p{C}\p{Zl}\p{Zp}]/gu;

/** YAML that keeps every text exactly, with control characters as escapes. */
export function yamlText(data: unknown): string {
  // In YAML 1.1, names such as `no` and `on` need quotes.
  const document = new Document(data, { compat: 'yaml-1.1' });
  visit(document, {
    Scalar(_key, scalar) {
      if (String(scalar.value).match(unprintable)) scalar.type = Scalar.QUOTE_DOUBLE;
    },
  });
  const lines = document.toString({ doubleQuotedAsJSON: true }).split('\n');
  return lines.map((line) => line.replaceAll(unprintable, escaped)).join('\n');
}

function escaped(character: string): string {
  return `\\U${(character.codePointAt(0) ?? 0).toString(16).padStart(8, '0')}`;
}
