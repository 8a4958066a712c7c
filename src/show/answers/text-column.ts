/** A column whose cells are plain text, so that the terminal, Markdown, the report and the page can all show it. */
export interface TextColumn<Row> {
  readonly title: string;
  /** Replaces the title if a terminal is too narrow. */
  readonly shortTitle?: string;
  /** Replaces the title on the page, where a heading can wrap. */
  readonly longTitle?: string;
  /** Its cells start with a name, which gets its own line on a terminal if the row would not fit otherwise. */
  readonly isName?: boolean;
  readonly text: (row: Row) => string;
  /** Replaces `text` on a narrow terminal, before any column is omitted. */
  readonly shortText?: (row: Row) => string;
  readonly align?: 'right';
  /** On a narrow terminal, columns are omitted in this order, 1 first; undefined = never. */
  readonly dropOrder?: number;
}
