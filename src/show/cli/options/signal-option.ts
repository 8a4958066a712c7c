/** `--signal`. */
import { Option } from 'commander';
import { isDiskOrPidSignal } from '../../../base/kubelet/threshold.ts';
import { type SignalName, signalNamed, signalNames } from '../../answers/signals/signal-choice.ts';

export interface SignalOptions {
  readonly signal?: SignalName;
}

export function signalOption(byDefault: string): Option {
  return new Option('--signal <NAME>', `resource that runs short (default: ${byDefault})`).choices(
    signalNames,
  );
}

/** Undefined for memory, whose tables have other columns. */
export function diskOrPidName({ signal }: SignalOptions): SignalName | undefined {
  return isDiskOrPidSignal(signalNamed(signal)) ? signal : undefined;
}
