// npm runs this before it packs the project or installs it from git. A fresh clone has neither packages nor dist/.
import { installDependencies, requireNode } from './dependencies.mjs';

requireNode();
installDependencies();
await import('./build.mjs');
