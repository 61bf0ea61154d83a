import { html, useMemo } from '/lib/preact.js';
import { useGet } from '/api.js';
import { b64 } from '/bytes.js';
import { plural } from '/format.js';
import { flag } from '/route.js';
import { Empty, Icon, Loaded, Note } from '/ui.js';

const COLORED_CHARACTERS_MAX = 64 * 1024;

// The groups are a name, a string and a literal.
const TOKENS = {
  json: /("(?:[^"\\\n]|\\.)*")(?=:)|("(?:[^"\\\n]|\\.)*")|(-?\d[\d.eE+-]*|true|false|null)/g,
  yaml: /(?<=^[ -]{0,80})([^\s:-]\S{0,200}?)(?=: |:$)|(?<=: )(?:(".*")|([\d.]+|true|false))$/gm,
};

TOKENS.kubernetes = TOKENS.yaml;

/** Up to 100 lines, or a part of a long one. */
const CHUNK = /(?:[^\n]{0,500}\n){1,100}|[^\n]{1,8000}\n?/gu;

function colored(text, format) {
  // The browser lays out only the chunks that are in sight.
  if (text.length > COLORED_CHARACTERS_MAX) {
    return text.match(CHUNK).map((chunk) => html`<span class="chunk">${chunk}</span>`);
  }
  if (!TOKENS[format]) return text;
  const parts = [];
  let at = 0;
  for (const match of text.matchAll(TOKENS[format])) {
    const kind = ['name', 'string', 'literal'].find((_, i) => match[i + 1]);
    parts.push(text.slice(at, match.index), html`<span class=${kind}>${match[0]}</span>`);
    at = match.index + match[0].length;
  }
  return [...parts, text.slice(at)];
}

export function Text({ value: { text, format } }) {
  const content = useMemo(() => colored(text, format), [text, format]);
  return html`<pre class="value ${format}" tabindex="0" aria-label="Value">${content}</pre>`;
}

export const Hidden = ({ isEdited, onReveal }) => html`
  <${Empty} title=${html`<${Icon} name="lock" /> This value is a secret`}>
    <p>${isEdited ? 'Your text is kept.' : 'It has not been sent to the browser.'}</p>
    <button onClick=${onReveal}>Reveal</button>
  <//>`;

const SIGNS = { '+': 'added', '-': 'removed', ' ': '' };

const Line = ({ line }) => (line.op === '@'
  ? html`<tr class="skipped"><td colspan="4">${plural(line.skipped, 'unchanged line')}</td></tr>`
  : html`
    <tr class=${SIGNS[line.op]}>
      <td>${line.from}</td><td>${line.to}</td><td>${line.op}</td><td>${line.text}</td>
    </tr>`);

/** Switches between showing and folding the managedFields of Kubernetes. */
export const Fold = ({ unfold, setUnfold }) => html`
  <button type="button" onClick=${() => setUnfold(!unfold)}>
    ${unfold ? 'Fold' : 'Show'} managedFields
  </button>`;

export function Lines({ diff }) {
  if (diff.same && diff.existsOnce) {
    return html`<${Empty} title="The key is empty at one revision, and missing at the other" />`;
  }
  if (diff.same) return html`<${Empty} title="The values are equal" />`;
  return html`
    ${diff.added + diff.removed > 0
      ? html`
        <div class="diff" tabindex="0" role="group" aria-label="Difference">
          <table>${diff.lines.map((line) => html`<${Line} line=${line} />`)}</table>
        </div>`
      : html`<${Empty} title="The bytes differ, but not in what is shown of them" />`}
    ${diff.truncated && html`<${Note}>The difference is too long to be shown in full.<//>`}`;
}

/** The difference of a key between two revisions. */
export function Difference({ bytes, from, to, reveal, onReveal }) {
  const [unfold, setUnfold] = flag('unfold');
  const result = useGet('diff', { key: b64(bytes), from, to, reveal, unfold }, { mode: 'fixed' });
  return html`
    <${Loaded} result=${result}>
      ${(diff) => (diff.hidden
        ? html`<${Hidden} onReveal=${onReveal} />`
        : html`
          <${Lines} diff=${diff} />
          ${diff.foldable
            && html`<${Note}><${Fold} unfold=${unfold} setUnfold=${setUnfold} /><//>`}`)}
    <//>`;
}
