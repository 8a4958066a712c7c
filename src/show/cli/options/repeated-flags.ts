/** Turns the given options back into flags, for kubectl and for printed commands. */

import { existsSync } from 'node:fs';
import {
  fileOptions,
  kubectlOptions,
  optionValue,
  priorityClassOption,
  readingSettings,
  type SettingOptions,
  type SourceOptions,
  serviceOption,
  settingOptions,
} from './source-options.ts';

/** Returns the given files and settings that all commands share, so that a printed command gives the same answer. Secrets are left out. */
export function repeatedSettings(given: SettingOptions): readonly string[] {
  const shared = [...fileOptions, serviceOption, ...settingOptions(readingSettings), priorityClassOption];
  const settings = shared.flatMap((option) => {
    const row = readingSettings.find(({ flag }) => flag === option.name());
    // A cache changes neither the source nor the answer.
    if (row?.flag === 'window.cache') return [];
    const clean = row?.withoutSecret ?? cleanersByValue[row?.value ?? ''] ?? withoutPipe;
    return [optionValue(given, option) ?? []].flat().map((text) => `${option.long}=${clean(text)}`);
  });
  const chosen = given.clusters?.chosen;
  return chosen === undefined ? settings : [...settings, `--cluster=${chosen}`];
}

/** By the placeholder of a setting's value. */
const cleanersByValue: Readonly<Record<string, (text: string) => string>> = {
  URL: urlWithoutSecret,
  FILE: (path) => withoutContent(withoutPipe(path)),
};

/** The path of a secret's file is only shown if it exists, because users may have given the secret itself. */
export function withoutContent(path: string, placeholder = 'FILE'): string {
  return existsSync(path) ? path : placeholder;
}

/** Another command can't read a pipe again. Without the option, it would read the running cluster instead. */
function withoutPipe(value: string): string {
  return isPipe(value) ? 'FILE' : value;
}

export function isPipe(path: string): boolean {
  return /^(?:-|\/dev\/stdin|\/(?:dev|proc\/self)\/fd\/\d+)$/.test(path);
}

function urlWithoutSecret(url: string): string {
  return url.replace(/^(\w+:\/\/)?.*@/s, '$1').replace(/[?#].*/s, '');
}

export function kubectlFlags(given: SourceOptions): readonly string[] {
  return kubectlOptions.flatMap((option) =>
    [optionValue(given, option) ?? []]
      .flat()
      .map(
        (value) =>
          `${option.long}=${option.name() === 'kubeconfig' ? withoutContent(value, 'MISSING-FILE') : value}`,
      ),
  );
}
