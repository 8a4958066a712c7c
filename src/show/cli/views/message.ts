import { NotFoundError } from '../../../base/foundation/errors.ts';
import { sentences } from '../../../base/foundation/words.ts';
import type { EndingAdvice } from '../../../explain/advice/remedies/ending-advice.ts';
import { shellWord } from '../../../explain/commands/spelling.ts';
import { explainPastedText, type Finding, orderFirst } from '../../../explain/messages/findings.ts';
import { compareOrder } from '../../../explain/messages/kubelet-log.ts';
import { askForMore } from '../../../explain/messages/next-text.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Answer } from '../terminal/output.ts';
import { dataFormats } from '../terminal/output.ts';
import { bullets, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

/** @param nodes to compare a logged order with. @throws NotFoundError */
export function meaningFormats(message: string, nodes: readonly RankedNode[] | undefined): Answer {
  const found = explainPastedText(message);
  const [first, ...others] = nodes === undefined ? found : orderFirst(found);
  if (first === undefined) {
    throw new NotFoundError('not an eviction message ("The node was low on resource: …")', {
      remedy: askForMore(message),
    });
  }
  const isOrder = first.kind === 'ranked_pods';
  const { comparison, notes = [] } = isOrder && nodes ? compareOrder(first, nodes) : {};
  return {
    table: (layout) => {
      const [head, ...rest] = withCaveatsOnce([first, ...others]).map((one) => findingText(one, layout));
      const compared = notes.length === 0 ? [] : [...notes.flatMap((note) => wrap(note, layout)), ''];
      return [head, ...compared, ...rest.map((text) => `---\n${text}`)].join('\n');
    },
    ...dataFormats({ ...first, ...(isOrder && { comparison, notes }), others }),
  };
}

/** Replaces caveats that only repeat those of the previous finding. */
function withCaveatsOnce(findings: readonly Finding[]): Finding[] {
  return findings.map((one, i) => {
    const isRepeated = one.caveats.length > 1 && one.caveats.join() === findings[i - 1]?.caveats.join();
    return isRepeated ? { ...one, caveats: ['The same as above.'] } : one;
  });
}

function findingText(finding: Finding, layout: Layout): string {
  if (finding.kind === 'ranked_pods') {
    const order = finding.pods.map((pod, i) => `${i + 1}. ${pod}`);
    return `${[finding.summary, ...order, 'It skips static and critical pods.', ...finding.caveats].join('\n')}\n`;
  }
  const test =
    finding.kind === 'node_pressure' &&
    finding.resource === 'memory' &&
    finding.pod !== undefined &&
    `These remedies follow from the text alone. To test them on the whole incident: evictrank evictions ${shellWord(finding.pod)}`;
  const remedies = finding.remedies.length > 0 ? sentences(...finding.remedies, test) : [];
  return adviceText(
    { ...finding, remedies },
    layout,
    sentences(finding.pod && `Pod ${finding.pod}`, finding.summary),
  );
}

interface Section {
  readonly head: string;
  readonly notes: readonly string[];
}

export function adviceSections({ reasons, remedies, caveats }: EndingAdvice): Section[] {
  return [
    { head: 'Why this pod', notes: reasons },
    { head: 'What would have helped', notes: remedies },
    { head: 'Caveats', notes: caveats },
  ].filter(({ notes }) => notes.length > 0);
}

export function adviceText(
  advice: EndingAdvice,
  layout: Layout,
  lead: readonly string[] = [advice.summary],
): string {
  const lines = adviceSections(advice).flatMap(({ head, notes }) => [
    '',
    layout.colors.bold(head),
    ...bullets(notes, layout),
  ]);
  return `${[...lead.flatMap((text) => wrap(text, layout)), ...lines].join('\n')}\n`;
}
