/** The build puts the text of a stylesheet in place of its import. */
declare module '*.css?inline' {
  const text: string;
  // biome-ignore lint/style/noDefaultExport: required by the bundler
  export default text;
}
