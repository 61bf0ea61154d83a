import { html, useLayoutEffect, useRef, useState } from '/lib/preact.js';
import { post, session } from '/api.js';
import { sentence } from '/format.js';
import { Banner, Note, submit } from '/ui.js';

export function Login({ onClose }) {
  const { endpoints, login } = session.get();
  const [{ busy, error }, setState] = useState({});
  const user = useRef();
  useLayoutEffect(() => user.current.focus(), []);

  function logIn(fields) {
    setState({ busy: true });
    post('login', fields).then(
      (answer) => {
        setState({});
        session.set(answer);
        onClose();
      },
      (error) => setState({ error }));
  }

  return html`
    <form class="card login" onSubmit=${submit(logIn)}>
      <h1>Log in</h1>
      <p class="muted">As a user of <span class="mono">${endpoints.join(', ')}</span></p>
      <label>User<input ref=${user} name="user" required autocomplete="username" /></label>
      <label>
        Password<input name="password" type="password" required autocomplete="current-password" />
      </label>
      ${error && html`<${Banner} tone="bad"><p>${sentence(error.message)}</p><//>`}
      <button class="primary" disabled=${busy}>Log in</button>
      ${!login && html`<button type="button" onClick=${onClose}>Cancel</button>`}
      <${Note}>The login applies to every tab of this console.<//>
    </form>`;
}
