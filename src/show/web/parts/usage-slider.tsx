import { useEffect, useRef, useState } from 'preact/hooks';
import { readAmount } from '../../../base/foundation/amount.ts';
import { mebibyte } from '../../../base/foundation/byte-units.ts';
import { bytesText } from './amount.tsx';

const stepMebibytes = 16;
/** Browsers refuse to change the address more than about ten times a second. */
const pauseMs = 120;

interface SliderProps {
  /** A quantity as it was typed. */
  readonly value: string | null;
  readonly mostBytes: number;
  /** The next change waits for the result of the last one. */
  readonly isBusy: boolean;
  readonly onChange: (quantity: string) => void;
}

/** Reports changes while it is dragged. */
export function UsageSlider({ value, mostBytes, isBusy, onChange }: SliderProps) {
  const [dragged, drag] = useState<string>();
  const changedAtMs = useRef(0);
  useEffect(() => {
    if (dragged === undefined || isBusy) return undefined;
    const report = () => {
      changedAtMs.current = performance.now();
      onChange(dragged);
      drag((latest) => (latest === dragged ? undefined : latest));
    };
    const timer = setTimeout(report, changedAtMs.current + pauseMs - performance.now());
    return () => clearTimeout(timer);
  }, [dragged, isBusy, onChange]);
  const bytes = bytesOf(dragged ?? value ?? '0');
  return (
    <label>
      <strong>
        Drag: pods use {bytesText(Math.abs(bytes))} {bytes < 0 ? 'less' : 'more'}
      </strong>
      <input
        type="range"
        max={Math.ceil(mostBytes / mebibyte)}
        step={stepMebibytes}
        value={bytes / mebibyte}
        aria-valuetext={bytesText(bytes)}
        onInput={(event) => drag(`${event.currentTarget.value}Mi`)}
      />
    </label>
  );
}

function bytesOf(quantity: string): number {
  try {
    return readAmount(quantity);
  } catch {
    // The API reports what is wrong with it.
    return 0;
  }
}
