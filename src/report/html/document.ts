/** The frame of every page: one file that asks nobody for anything. */
import { html, Markup } from './markup.ts';

/** What the build makes of `src/report/browser`. */
export interface PageAssets {
  readonly script: string;
  readonly style: string;
}

const alone =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:";

/** For a page that talks with the server it comes from. */
export const withItsServer = `${alone}; connect-src 'self'`;

/** `policy`: what a page may ask for; nothing, but of one that a server on this computer serves. */
export function documentOf(
  title: string,
  body: Markup,
  { script, style }: PageAssets,
  policy = alone,
): string {
  const { text } = html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<title>${title}</title>
<style>${new Markup(style)}</style>
</head>
<body>
${body}
<script>${new Markup(script)}</script>
</body>
</html>
`;
  return text;
}
