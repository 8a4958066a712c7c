/**
 * Reads the series of a renamed cluster as if they had always had its newest name.
 *
 * Every query is rewritten where it leaves its selectors, before any sum or join. The two names then differ only in a replica
 * label, and all queries already count replicas once.
 */
import type { PrometheusClient } from './client.ts';
import { labelMatcher, quoteRegex, quoteString } from './promql.ts';

export interface RenamedValues {
  readonly label: string;
  /** The newest value for each earlier one. The value '' stands for series without the label. */
  readonly renames: ReadonlyMap<string, string>;
}

/** @param current is called for each query, because the service learns of renames while it runs. */
export function withRenamedValues(
  client: PrometheusClient,
  current: () => RenamedValues | undefined,
): PrometheusClient {
  function rewritten<Query extends { readonly query: string }>(given: Query): Query {
    const values = current();
    return values?.renames.size ? { ...given, query: renameInQuery(given.query, values) } : given;
  }
  return {
    instant: (query) => client.instant(rewritten(query)),
    range: (query) => client.range(rewritten(query)),
  };
}

const text = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`/.source;
const matchers = `\\{(?:${text}|[^}"'\`])*\\}`;
const offset = /\s+offset\s+-?[\w.]+/.source;
const labelList = /(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)/.source;
const operator = /(?:and|or|unless|bool|group_left|group_right|Inf|NaN)\b/.source;
const callee = /\w+(?=\s*(?:\(|(?:by|without)\b))/.source;
const number = /\d[\w.]*/.source;
const range = /\[[^\]]*\]/.source;
const token = new RegExp(
  [
    `${text}|${labelList}|${operator}|${number}|${range}(?:${offset})?|${callee}`,
    `(?<selector>[a-zA-Z_][\\w:]*(?:${matchers})?|${matchers})(?<range>${range})?(?:${offset})?`,
    '[^]',
  ].join('|'),
  'gy',
);

/** The text between a parenthesis and the place that the rewriting has reached. */
interface Group {
  readonly callee: string;
  text: string;
  /** True if the call needs its selector as it is, so that its result is renamed instead. */
  readsSamples?: boolean;
}

export function renameInQuery(query: string, values: RenamedValues): string {
  const outer: Group[] = [];
  let group: Group = { callee: '', text: '' };
  for (const { 0: word, groups } of query.matchAll(token)) {
    if (word === '(') {
      const [name = ''] = /\w+$/.exec(group.text.slice(-40)) ?? [];
      group.text = group.text.slice(0, group.text.length - name.length);
      outer.push(group);
      group = { callee: name, text: '' };
    } else if (word === ')') {
      const [call, { readsSamples }] = [`${group.callee}(${group.text})`, group];
      group = outer.pop() ?? { callee: '', text: '' };
      group.text += readsSamples ? relabeled(call, values) : call;
    } else if (groups?.selector === undefined) group.text += word;
    else {
      const selector = withEarlierValues(word, values);
      group.readsSamples ||= groups.range !== undefined || group.callee === 'timestamp';
      group.text += group.readsSamples ? selector : relabeled(selector, values);
    }
  }
  return group.text;
}

function relabeled(expression: string, { label, renames }: RenamedValues): string {
  // Without this label, two series of one object would have equal labels, which Prometheus refuses.
  const distinct = `label_replace(${expression},"name_replica","-$1","${label}","(.*)")`;
  return [...renames].reduce(
    (query, [earlier, newest]) =>
      `label_replace(${query},"${label}",${quoteString(newest.replaceAll('$', '$$$$'))},"${label}",${quoteString(quoteRegex(earlier))})`,
    distinct,
  );
}

const matcher = new RegExp(`(\\w+)\\s*(=~|!~|!=|=)\\s*(${text})`, 'g');

/** A matcher that names the newest value also selects or excludes the earlier ones. */
function withEarlierValues(selector: string, { label, renames }: RenamedValues): string {
  return selector.replace(matcher, (given: string, name: string, operator: string, literal: string) => {
    if (name !== label) return given;
    const value = literal.slice(1, -1).replaceAll(/\\(["'\\])/g, '$1');
    const pattern = operator.endsWith('~') ? value : quoteRegex(value);
    const earlier = [...renames].filter(([, newest]) => matches(pattern, newest)).map(([one]) => one);
    if (earlier.length === 0) return given;
    const wider = [pattern, ...earlier.map(quoteRegex)].join('|');
    return labelMatcher(label, operator.startsWith('!') ? '!~' : '=~', wider);
  });
}

function matches(pattern: string, value: string): boolean {
  try {
    return new RegExp(`^(?:${pattern})$`).test(value);
  } catch {
    // The user's pattern has syntax that only RE2 knows, so it stays as it is.
    return false;
  }
}
