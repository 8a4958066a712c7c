const longestErrorText = 500;

export type Redaction = (text: string) => string;

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}

/** A value as it is written in a form. */
export function formEncoded(value: string): string {
  return new URLSearchParams({ '': value }).toString().slice(1);
}

/** Prepares a server's text for messages: one line, limited length, without credentials that it may repeat. */
export function redaction(sent: readonly string[]): Redaction {
  const secrets = sent
    .map((value) => value.replace(/^(Bearer|Basic) /, ''))
    .flatMap((secret) => [
      secret,
      encodeURIComponent(secret),
      formEncoded(secret),
      JSON.stringify(secret).slice(1, -1),
    ])
    // Replacing shorter ones would make texts unreadable.
    .filter((secret) => secret.length >= 4)
    // One secret may contain another.
    .sort((a, b) => b.length - a.length);
  return (text) => {
    const cleared = secrets.reduce((rest, secret) => rest.replaceAll(secret, '[redacted]'), text);
    const line = cleared.replace(/[\p{Cc}\s]+/gu, ' ').trim();
    return line.length > longestErrorText ? `${line.slice(0, longestErrorText)}…` : line;
  };
}
