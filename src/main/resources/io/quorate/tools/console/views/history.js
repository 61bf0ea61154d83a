import { html } from '/lib/preact.js';
import { useGet } from '/api.js';
import { b64, raw } from '/bytes.js';
import { moment, sentence, size } from '/format.js';
import { mayWriteKey } from '/rights.js';
import { go, hrefWith } from '/route.js';
import { Badge, Empty, Loaded, Note, Table } from '/ui.js';
import { Difference } from '/views/value.js';
import { Bypass, ask } from '/writes.js';

function restore(change, newest) {
  const modRevision = newest.deleted ? '0' : newest.modRevision;
  ask({
    title: `Put back the value of revision ${change.modRevision}?`,
    text: html`
      <p class="mono subject">${change.key.text}</p>
      <p>
        It is written as a new version, and only if the key${' '}
        ${newest.deleted
          ? 'still does not exist'
          : `has not changed since revision ${modRevision}`}.
      </p>
      <${Bypass} bytes=${raw(change.key)} />`,
    action: 'Put back',
    path: 'restore',
    body: { key: change.key.b64, modRevision, revision: change.modRevision },
  });
}

function Change({ change, newest, from, to, link }) {
  const revision = change.modRevision;
  const pick = (side, chosen) => html`
    <td>
      <input type="radio" name=${side} aria-label="Compare ${side} revision ${revision}"
        checked=${chosen === revision}
        onChange=${() => go(hrefWith({ from, to, [side]: revision }))} />
    </td>`;
  const isNewest = revision === newest?.modRevision;
  return html`
    <tr>
      ${pick('from', from)}${pick('to', to)}
      <th scope="row">
        ${change.deleted ? revision : html`<a href=${link(revision)}>${revision}</a>`}
      </th>
      <td class="nowrap">${moment(change.time)}</td>
      <td class="nowrap">
        ${change.deleted ? html`<${Badge} tone="bad">deleted<//>` : `version ${change.version}`}
        ${isNewest && !change.deleted && html` <${Badge} tone="accent">current<//>`}
      </td>
      <td class="number">${change.lost ? 'not kept' : !change.deleted && size(change.size)}</td>
      ${mayWriteKey(raw(change.key)) && html`
        <td class="actions">
          ${newest && !isNewest && !change.deleted && !change.lost
            && html`<button onClick=${() => restore(change, newest)}>Put back</button>`}
        </td>`}
    </tr>`;
}

function Changes({ page, newest, params, link, ...secret }) {
  const { changes, next, compactRevision, firstRevision = compactRevision, warnings = [] } = page;
  const { unsearched } = page;
  const older = next ?? unsearched;
  const { from = changes[1]?.modRevision ?? next, to = changes[0]?.modRevision } = params;
  const columns = ['From', 'To', 'Revision', 'Time', 'Change', '>Size'];
  const turn = (before) => hrefWith({ before, from: null, to: null });
  return html`
    ${changes.length
      ? html`
        <div class="changes">
          <${Table} columns=${mayWriteKey(secret.bytes) ? [...columns, '>Actions'] : columns}>
            ${changes.map((change) => html`
              <${Change} key=${change.modRevision} change=${change} newest=${newest} from=${from}
                to=${to} link=${(revision) => link({ key: secret.bytes, revision })} />`)}
          <//>
        </div>`
      : html`<${Empty} title="No changes are known" />`}
    <${Note}>
      ${unsearched ? `Revisions up to ${unsearched} were not searched.`
        : firstRevision > 1 ? `History ends at revision ${firstRevision}.`
        : !next && 'The store has no earlier change of this key.'}
      ${warnings.map((line) => ` ${sentence(line)}`)}
      ${params.before && html` <a href=${turn(null)}>Newest changes</a>`}
      ${older && html` <a href=${turn(older)}>Older changes</a>`}
    <//>
    ${from && to && html`
      <div class="bar"><h3>From revision ${from} to ${to}</h3></div>
      <${Difference} ...${secret} from=${from} to=${to} />`}`;
}

/** Reads again when the key's `version` changes. */
export function History({ version, ...props }) {
  const key = b64(props.bytes);
  const { before } = props.params;
  const page = useGet('history', { key, revision: before }, { mode: 'fixed', version });
  const head = useGet('history', { key, limit: 1 }, { mode: 'fixed', version });
  return html`
    <${Loaded} result=${page}>
      ${(data) => html`
        <${Changes} ...${props} page=${data} newest=${(before ? head.data : data)?.changes[0]} />`}
    <//>`;
}
