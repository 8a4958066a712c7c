/** Writes gauges in Prometheus' text format. */

import type { Labels } from '../../../base/prometheus/client.ts';
import type { Gauge } from './gauge.ts';
import { TextWriter } from './text-writer.ts';

/** The typical size in bytes of a pod's labels (namespace, name and node), to allocate a buffer in advance. */
const usualLabelsLength = 150;

/**
 * The gauges of each subject, in pieces of whole lines. A family ends with an empty line.
 * @param labelsOf the labels that name a subject, such as the namespace, name and node of a pod.
 */
export function* renderGauges<Subject>(
  gauges: readonly Gauge<Subject>[],
  subjects: readonly Subject[],
  labelsOf: (subject: Subject) => Labels,
  text = new TextWriter(),
): Generator<Buffer, void> {
  // Each subject's labels are encoded once for all gauges, because copying bytes takes half the time of concatenating strings.
  const encoded = new TextWriter({ expectedLength: subjects.length * usualLabelsLength });
  const starts = new Uint32Array(subjects.length + 1);
  let metricName = new TextWriter();
  /** What comes before the value of each own label: `basis="`, then `",group="`. */
  let prefixes: readonly string[] = [];
  let index = 0;
  const add = (value: number | undefined, ...values: readonly string[]): void => {
    if (value === undefined) return;
    const start = starts[index] as number;
    const end = starts[index + 1] as number;
    text.addPart(metricName, 0, metricName.length);
    text.addPart(encoded, start, end);
    if (prefixes.length === 0) text.addAscii(start === end ? ' ' : '} ');
    else {
      text.addAscii(start === end ? '{' : ',');
      for (let i = 0; i < prefixes.length; i++) {
        text.addAscii(prefixes[i] as string);
        text.addLabelValue(values[i] ?? '');
      }
      text.addAscii('"} ');
    }
    text.addNumber(value);
    text.addAscii('\n');
  };
  for (const [position, { name, type, help, samples, ownLabels }] of gauges.entries()) {
    text.add(`# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`);
    metricName = new TextWriter();
    metricName.add(name);
    // `join` makes a flat string, whose characters are faster to read than those of a concatenated one.
    prefixes = ownLabels.map((label, i) => [i === 0 ? '' : '",', label, '="'].join(''));
    // An index loop, because an iterator would allocate an object for each of a million samples.
    for (index = 0; index < subjects.length; index++) {
      const subject = subjects[index] as Subject;
      // Encode the labels while writing the first gauge. Encoding all in advance would block the thread for long before a yield.
      if (position === 0) {
        addLabels(encoded, labelsOf(subject));
        starts[index + 1] = encoded.length;
      }
      samples(subject, add);
      if (text.isFull()) yield text.take();
    }
    text.addAscii('\n');
  }
  yield text.take();
}

/** Writes `{a="1",b="2"` without the closing brace, so that a gauge can append its own labels. */
function addLabels(text: TextWriter, labels: Labels): void {
  const start = text.length;
  for (const name in labels) {
    text.addAscii(text.length === start ? '{' : ',');
    text.addAscii(name);
    text.addAscii('="');
    text.addLabelValue(labels[name] as string);
    text.addAscii('"');
  }
}
