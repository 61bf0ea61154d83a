import { html } from '/lib/preact.js';
import { useGet } from '/api.js';
import { raw } from '/bytes.js';
import { href } from '/route.js';
import { Badge, Banner, Card, Empty, KeyLink, Loaded, Reload, Table } from '/ui.js';

const TYPES = { read: 'read', write: 'write', readwrite: 'read and write' };

function Scope({ permission: { scope, key, rangeEnd } }) {
  const text = (bytes) => html`<span class="mono">${bytes.text}</span>`;
  if (scope === 'key') return html`the key <${KeyLink} bytes=${key} />`;
  if (scope === 'range') return html`from ${text(key)} to before ${text(rangeEnd)}`;
  if (raw(key) === '' || raw(key) === '\0') return 'all keys';
  return scope === 'from'
    ? html`all keys from ${text(key)}`
    : html`under <a href=${href('keys', { root: raw(key) })}>${text(key)}</a>`;
}

const User = ({ user }) => html`
  <tr>
    <th scope="row" class="mono wrap">${user.name}</th>
    <td>
      ${user.roles.map((role) =>
        html`<${Badge} tone=${role === 'root' ? 'accent' : ''}>${role}<//> `)}
      ${!user.roles.length && html`<span class="muted">none</span>`}
    </td>
  </tr>`;

const Role = ({ role }) => html`
  <tr>
    <th scope="row" class="mono wrap">${role.name}</th>
    <td class="wrap">
      ${role.name === 'root'
        ? 'everything'
        : role.permissions.map((permission) => html`
          <div>
            <${Badge}>${TYPES[permission.type]}<//> <${Scope} permission=${permission} />
          </div>`)}
      ${role.name !== 'root' && !role.permissions.length && html`<span class="muted">none</span>`}
    </td>
  </tr>`;

export function Access() {
  const denied = 'Only a user with the role root may list users and roles.';
  return html`
    <${Loaded} result=${useGet('access', {}, { mode: 'poll' })} hints=${{ denied }}>
      ${({ enabled, users, roles, truncated }) => html`
        <div class="bar page">
          <h2>
            Authentication is ${enabled ? 'enabled' : 'disabled, so every client may do everything'}
          </h2>
          <${Reload} />
        </div>
        ${truncated && html`
          <${Banner} tone="warn"><p>There are more users or roles than the page lists.</p><//>`}
        <div class="pair">
          <${Card} title="Users">
            ${users.length
              ? html`<${Table} columns=${['User', 'Roles']}>${users.map((user) =>
                html`<${User} user=${user} />`)}<//>`
              : html`<${Empty} title="No users" />`}
          <//>
          <${Card} title="Roles">
            ${roles.length
              ? html`<${Table} columns=${['Role', 'Permissions']}>${roles.map((role) =>
                html`<${Role} role=${role} />`)}<//>`
              : html`<${Empty} title="No roles" />`}
          <//>
        </div>`}
    <//>`;
}
