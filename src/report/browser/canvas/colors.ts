/** Colours of the canvas are those of the style sheet, light or dark. */
const names = [
  'text',
  'muted',
  'line',
  'surface',
  'up',
  'down',
  'paused',
  'lead',
  'control',
  'tick',
  'fault',
  'good',
  'bad',
  'warn',
  'accent',
  'phase',
] as const;

export type Colors = Readonly<Record<(typeof names)[number], string>>;

let known: { readonly scheme: string; readonly colors: Colors } | null = null;

/** Asked at each drawing, read from the style sheet when the theme has changed. */
export function colorsNow(): Colors {
  const root = document.documentElement;
  const scheme = root.dataset.theme ?? String(matchMedia('(prefers-color-scheme: dark)').matches);
  if (known?.scheme === scheme) return known.colors;
  const probe = document.body.appendChild(document.createElement('span'));
  const pairs = names.map((name) => {
    probe.style.color = `var(--${name})`;
    return [name, getComputedStyle(probe).color];
  });
  probe.remove();
  known = { scheme, colors: Object.fromEntries(pairs) as Colors };
  return known.colors;
}
