// Installs all npm packages that the tests and their types need.
import { installDependencies, root } from './dependencies.mjs';

await Promise.all([installDependencies(), installDependencies(`${root}test/dashboards/`)]);
