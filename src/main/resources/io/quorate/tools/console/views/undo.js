// The recent deletions, and the preview of undoing one of them or a span of time.
import { html, useState } from '/lib/preact.js';
import { useGet } from '/api.js';
import { b64, raw, shown, typed } from '/bytes.js';
import { count, moment } from '/format.js';
import { go, href, hrefWith } from '/route.js';
import { Badge, Card, Empty, Loaded, Manual, Note, Reload, Table, submit } from '/ui.js';
import { Preview, Remainder, Warnings, zone } from '/views/revert.js';

const FILTERS = [
  ['prefix', 'Prefix', '/app/'], ['namespace', 'Namespace'], ['kind', 'Kind'],
  ['from', 'Since', '10m ago'], ['to', 'Until', '09:30:15'],
];

const LIST = { deletion: null, under: null, span: null, exact: null, beside: null };

const text = (bytes) => shown(bytes ?? '');

const readable = ({ scope, key }) => scope === 'prefix' && href('undo', { prefix: raw(key) });

function Coverage() {
  return useGet('reach', {}, { mode: 'fixed' }).data?.lines.map((line) => html`<${Note}>${line}<//>`);
}

/** For the overview. */
export const UndoCard = () => html`
  <${Card} title="Undo" aside=${html`<a href=${href('undo')}>Recent deletions</a>`}>
    <${Coverage} />
  <//>`;

function Filters({ params }) {
  const apply = (fields) => go(href('undo', {
    ...Object.fromEntries(FILTERS.map(([name]) => [name, typed(fields[name].trim()) || null])),
    all: fields.all ? '1' : null,
  }));
  return html`
    <form class="bar" key=${JSON.stringify(params)} autocomplete="off" onSubmit=${submit(apply)}>
      ${FILTERS.map(([name, label, example]) => html`
        <label class="check">
          ${label}
          <input name=${name} size="9" placeholder=${example} defaultValue=${text(params[name])} />
        </label>`)}
      <label class="check">
        <input type="checkbox" name="all" defaultChecked=${Boolean(params.all)} />
        Show routine deletions
      </label>
      <button>Filter</button>
    </form>`;
}

const Rows = ({ page }) => html`
  <${Table} columns=${[`Time (${zone()})`, '>Keys without a lease', 'What', '>Actions']}>
    ${page.deletions.map(({ deletion, ...row }) => html`
      <tr key=${deletion}>
        <td class="when">${moment(row.time)}</td>
        <td class="number">${count(row.keys)}</td>
        <td class="clip" title=${row.where}>
          ${row.existsAgain && html`<${Badge}>exists again<//> `}
          ${row.routine && html`<${Badge}>routine<//> `}
          ${row.where}
        </td>
        <td class="actions">
          <a href=${hrefWith({ deletion, under: raw(page.prefix) || null })}>Preview undo</a>
        </td>
      </tr>`)}
  <//>`;

function List({ params }) {
  const result = useGet('deletions', {
    ...Object.fromEntries(FILTERS.map(([name]) => [name, text(params[name])])),
    prefix: b64(params.prefix ?? ''), all: Boolean(params.all), zone: zone(),
  }, { mode: 'scan' });
  const isSpan = params.from && !params.namespace && !params.kind;
  return html`
    <${Card} title="Recent deletions" aside=${html`<${Reload} />`}>
      <${Filters} params=${params} />
      <${Loaded} result=${result} waiting="Reading the history…" readable=${readable}>
        ${(page) => html`
          ${page.deletions.length
            ? html`<${Rows} page=${page} />`
            : html`<${Empty} title="No deletion was found" />`}
          ${isSpan && page.deletions.length > 1 && html`
            <${Note}>
              <a href=${hrefWith({ span: '1', under: params.prefix, beside: params.all })}>
                Preview undoing all deletions in this span of time
              </a>
            <//>`}
          ${page.notes.map((line) => html`<${Note}>${line}<//>`)}`}
      <//>
      <${Coverage} />
    <//>`;
}

const Option = ({ name, params, children }) => html`
  <label class="check">
    <input type="checkbox" checked=${Boolean(params[name])}
      onChange=${() => go(hrefWith({ [name]: params[name] ? null : '1' }))} />
    ${children}
  </label>`;

function Chosen({ params, onDone }) {
  const [from, to] = [text(params.from), text(params.to)];
  const [title, choice] = params.deletion
    ? [`Deletion ${text(params.deletion)}`, { deletion: text(params.deletion) }]
    : [`Deletions from ${from} to ${to || 'now'}`, { from, to }];
  return html`
    <${Card} title=${title} aside=${html`<a href=${hrefWith(LIST)}>Back to the list</a>`}>
      <div class="bar">
        <${Option} name="exact" params=${params}>Overwrite keys that exist again<//>
        <${Option} name="beside" params=${params}>Include routine deletions<//>
      </div>
      <${Note}>
        First stop the tool that deletes. <${Manual} at="docs/operate/undo.md" />
      <//>
      <${Preview} ...${choice} prefix=${params.under ?? ''} exact=${Boolean(params.exact)}
        all=${Boolean(params.beside)} link=${(key) => href('keys', key)} onDone=${onDone} />
    <//>`;
}

export function Undo({ params }) {
  const [problems, setProblems] = useState([]);
  const [remainder, setRemainder] = useState();
  const onDone = (answer) => {
    setProblems(answer.problems.map((problem) => `the revert is incomplete: ${problem}`));
    setRemainder(answer.remainder);
    go(hrefWith(LIST));
  };
  return params.deletion || (params.span && params.from)
    ? html`<${Chosen} params=${params} onDone=${onDone} />`
    : html`
      <${Warnings} tone="bad" lines=${problems} />
      ${remainder && html`<${Remainder} ...${remainder} />`}
      <${List} params=${params} />`;
}
