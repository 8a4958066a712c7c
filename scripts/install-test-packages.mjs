// Installs all npm packages that the tests and their types need.
import { installDependencies, root } from './dependencies.mjs';

installDependencies();
installDependencies(`${root}test/dashboards/`);
