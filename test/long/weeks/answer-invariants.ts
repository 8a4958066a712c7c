/** What must hold for the answers about each workload at the end of every week. */
import { mi } from '../../../demo/cluster/units.ts';
import type { Invariant } from './observation.ts';

export const answerInvariants: Readonly<Record<string, Invariant>> = {
  'alert, screen, API and patch have one amount': ({ answers }) =>
    answers.map((answer) => {
      const { name, screen, alertBytes, apiBytes, apiStatus, patchBytes } = answer;
      const shown =
        /^(?:(?:Raise|Lower) the request .+ to|Set a request of|Decide whether to request|Yes +Request(?= \d+Mi, which adds \S+ (?:It has no known limit|If a release))) (\d+)Mi/m.exec(
          screen,
        );
      const screenBytes = shown ? mi(Number(shown[1])) : undefined;
      const agrees =
        screen.includes(name) &&
        (screenBytes === apiBytes || (apiStatus === 'unsafe' && screen.includes('Checks that'))) &&
        [alertBytes, patchBytes].every(
          (bytes) => bytes === apiBytes || (bytes === undefined && apiStatus !== 'ready'),
        );
      return agrees || JSON.stringify(answer);
    }),

  "the service has the review's status, also between runs": ({ answers }) =>
    answers.map((answer) => answer.reviewStatuses.includes(answer.apiStatus) || JSON.stringify(answer)),

  'no answer offers a command that the review refuses': ({ answers }) =>
    answers.map(
      (answer) =>
        (!/kubectl (set|patch (?!pod))/.test(answer.screen) &&
          answer.commandBytes.every((bytes) => bytes === answer.patchBytes)) ||
        JSON.stringify(answer),
    ),
};
