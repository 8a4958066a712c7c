import type { Rolldown } from 'vite';

/**
 * How the program is minified. Functions and classes keep their names, and statements their lines, so that a stack trace can
 * be read.
 */
export const minify: NonNullable<Rolldown.OutputOptions['minify']> = {
  // Compression moves a function into its only caller. Its callbacks then keep the caller's variables in memory, such as an
  // old snapshot.
  compress: false,
  mangle: { keepNames: true },
  codegen: { removeWhitespace: false },
};
