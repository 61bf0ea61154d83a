// Puts a prefix, a key or a namespace back as it was. The address holds the question, so a preview
// has a link.
import { html, useEffect, useRef, useState } from '/lib/preact.js';
import { session, useGet } from '/api.js';
import { b64, raw, shown, typed } from '/bytes.js';
import { count, plural, sentence } from '/format.js';
import { mayWriteKey, mayWriteUnder } from '/rights.js';
import { go, href, hrefWith } from '/route.js';
import { Badge, Banner, Empty, Loaded, Note, Table, submit } from '/ui.js';
import { Bypass, ask } from '/writes.js';

/** The point that the console finds by itself. */
export const LATEST = 'deletion';

const COMPACTED = html`For an earlier state, use <code>quorate ctl revert --backup</code>.`;

const Action = ({ step }) =>
  html`<${Badge} tone=${step.writes ? 'accent' : ''}>${step.action}<//>`;

const Counts = ({ counts }) => html`
  <ul class="counts">
    ${counts.map((each) => html`
      <li><${Action} step=${each} /> ${plural(each.keys, 'key')}: ${each.reason}</li>`)}
  </ul>`;

export const Warnings = ({ lines, tone = 'warn' }) =>
  lines.map((line) => html`<${Banner} tone=${tone}><p>${sentence(line)}</p><//>`);

/** What else differs from the state before a deletion, each with a link to its own preview. */
export const Remainder = ({ prefix, deleted, singles, unlisted, managed, omissions }) => html`
  ${deleted.map(({ deletion, keys, names }) => html`
    <${Banner} tone="warn">
      <p>
        Also deleted, and not part of this revert: ${names.join(', ')}
        ${keys > names.length && ` and ${count(keys - names.length)} more`}.${' '}
        <a href=${href('undo', { deletion, under: raw(prefix) || null })}>Open that deletion</a>
      </p>
    <//>`)}
  ${singles.map(({ key, revision, isDeleted }) => html`
    <${Banner} tone="warn">
      <p>
        Also ${isDeleted ? 'deleted' : 'overwritten'}, and not part of this revert:${' '}
        ${key.text}.${' '}
        <a href=${href('keys', { prefix: raw(key), only: raw(key), point: revision, exact: '1' })}>
          Preview its earlier value
        </a>
      </p>
    <//>`)}
  <${Warnings} lines=${[
    ...(unlisted > 0 ? [`more keys were deleted or overwritten (${count(unlisted)})`] : []),
    ...omissions.map((reason) => `more may have been deleted, since ${reason}`),
  ]} />
  ${managed > 0 && html`
    <${Note}>
      Other deleted objects that controllers replace, or that had finished: ${count(managed)}.
    <//>`}`;

const scope = ({ prefix, only }) => (only ? { key: b64(only) } : { prefix: b64(prefix) });

export const zone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

function Plan({ plan, prefix, only, exact, all: withRoutine, link, onDone }) {
  const { deletion, from, to } = plan;
  const isDeletion = Boolean(deletion || from);
  const { revision, since, counts, steps, writes, namespace, kinds, warnings } = plan;
  const subject = namespace ? `Namespace ${namespace}` : shown(only ?? prefix);
  if (!steps.length) {
    return html`
      <${Warnings} lines=${warnings} />
      <${Remainder} ...${plan.remainder} />
      <${Empty}
          title=${isDeletion ? 'All its keys exist' : `No key differs from revision ${revision}`}>
        ${!isDeletion && html`<p>To undo a deletion, go back to before its time or revision.</p>`}
      <//>`;
  }
  const apply = () => ask({
    title: `Write ${plural(writes, 'key')}?`,
    text: html`
      ${(subject || !isDeletion) && html`<p class="mono subject">${subject || 'All keys'}</p>`}
      <${Counts} counts=${counts} />
      <p>
        They return ${isDeletion ? 'as they were before their deletion' : `to revision ${revision}`}
        ${' '}unless they have changed since revision ${since}.
      </p>
      ${kinds.length > 0 && html`<p>The console then checks for ten seconds that they stay.</p>`}
      <${Warnings} lines=${warnings} />
      ${!namespace && !isDeletion && html`<${Bypass} bytes=${only ?? prefix} />`}`,
    action: 'Revert',
    danger: exact,
    path: 'revert',
    body: {
      ...scope({ prefix, only }), deletion, from, to, all: withRoutine, revision, since, exact,
      expected: plan.expected,
    },
    onDone,
  });
  const all = counts.reduce((sum, each) => sum + Number(each.keys), 0);
  const difference = ({ key }) => link({ key: raw(key), tab: 'history', from: since, to: revision });
  return html`
    <${Note}>
      ${only && html`
        <b>${subject}</b> only.${' '}
        <a href=${hrefWith({ only: null })}>Preview the whole prefix</a>.${' '}`}
      ${plan.notes.join(' ')}
      ${plan.leased > 0 && ` With a lease: ${plural(plan.leased, 'key')}.`}
      ${kinds.length > 0 && ` Objects to write: ${kinds.join(', ')}.`}
    <//>
    ${plan.ambiguous && html`
      <${Banner} tone="warn">
        <p>
          Several deletions fit.${' '}
          <a href=${href('undo', namespace ? { namespace } : { prefix })}>Choose from the list</a>.
        </p>
      <//>`}
    <${Warnings} lines=${warnings} />
    <${Remainder} ...${plan.remainder} />
    <div class="bar">
      <${Counts} counts=${counts} />
      ${writes !== '0' && (only ? mayWriteKey(only) : mayWriteUnder(prefix))
        && html`
          <button class="primary" onClick=${apply}>
            ${isDeletion ? 'Undo the deletion' : `Revert to revision ${revision}`}
          </button>`}
    </div>
    <${Table} columns=${['Action', 'Reason', 'Key']}>
      ${steps.map((step) => html`
        <tr key=${step.key.b64}>
          <td><${Action} step=${step} /></td>
          <td class="nowrap">${step.reason}</td>
          <td class="mono clip">
            <a href=${difference(step)} title="Show the difference">${step.key.text}</a>
          </td>
        </tr>`)}
    <//>
    <${Note}>
      Revision ${revision} compared with revision ${since}. This is only a preview.
      ${steps.length < all && ` It lists ${count(steps.length)} of ${count(all)} keys.`}
      ${!session.get().allowWrites && ' To apply it, start the console with --allow-writes.'}
    <//>`;
}

export function Preview({ point, since, deletion, from, to, ...props }) {
  const result = useGet('revert-preview', {
    ...scope(props), point: point === LATEST ? null : point, zone: zone(), since, deletion, from,
    to, all: props.all, exact: props.exact,
  }, { mode: since ? 'fixed' : 'scan', revisionOf: (plan) => plan.since });
  return html`
    <${Loaded} result=${result} hints=${{ compacted: COMPACTED }} waiting="Comparing…">
      ${(plan) => html`<${Plan} ...${props} plan=${plan} />`}
    <//>`;
}

export function Revert({ prefix, params, link }) {
  const [done, setDone] = useState();
  const { point = '', only } = params;
  const reach = useGet('reach', {}, { mode: 'fixed' });
  const since = /^[1-9]\d{0,17}$/.test(params.since ?? '') ? params.since : null;
  const exact = Boolean(params.exact);
  const form = useRef();
  // While the fields differ from the address, its preview would answer another question.
  const [isEdited, setEdited] = useState(false);
  useEffect(() => {
    setEdited(false);
    if (point) form.current.scrollIntoView({ block: 'center' });
  }, [point, exact, only]);
  const preview = (fields) => {
    setEdited(false);
    go(hrefWith({
      point: typed(fields.point.trim()) || LATEST, exact: fields.exact ? '1' : null, since: null,
    }));
  };
  const onDone = (answer) => {
    setDone({ ...answer, only });
    go(hrefWith({ only: null, point: null, exact: null, since: null }));
  };
  return html`
    <form class="bar revert" key=${[point, exact].join()} autocomplete="off"
        ref=${form} onInput=${() => setEdited(true)} onSubmit=${submit(preview)}>
      <input name="point" aria-label="Time or revision"
        defaultValue=${point === LATEST ? '' : shown(point)}
        placeholder="10m ago, 09:30:15 or a revision" />
      <label class="check">
        <input type="checkbox" name="exact" defaultChecked=${exact} />
        Also overwrite changed and delete created keys
      </label>
      <button>Preview</button>
    </form>
    <${Note}>
      Without a time, it undoes the latest deletion. ${reach.data?.lines.join(' ')}
    <//>
    ${!point && done && html`
      <${Warnings} tone="bad"
        lines=${done.problems.map((problem) => `the revert is incomplete: ${problem}`)} />
      <${Remainder} ...${done.remainder} />`}
    ${point && !isEdited && html`
      <${Preview} prefix=${prefix} point=${shown(point)} since=${since} exact=${exact} link=${link}
        only=${only} onDone=${onDone} />`}
    ${!point && done?.before && html`
      <${Note}>
        <a href=${hrefWith({ point: done.before, since: done.after, exact: '1', only: done.only })}>
          Preview undoing the revert
        </a>
      <//>`}`;
}
