/** The login form. If the broker authenticates its clients, console users must authenticate too. */
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { NewLogin, Session } from '../../api-types.ts';
import { callApi } from '../api-client.ts';
import { ErrorMessage, Field, PageHeader, ToolForm } from '../components.tsx';
import { findSession, SESSION_EVENT, setSession } from '../session.ts';

/** Returns whether the server has asked for a login. */
export function useLoginNeeded(): boolean {
  const [isNeeded, setNeeded] = useState(false);
  useEffect(() => {
    const follow = (event: Event): void => setNeeded((event as CustomEvent<boolean>).detail);
    addEventListener(SESSION_EVENT, follow);
    return () => removeEventListener(SESSION_EVENT, follow);
  }, []);
  return isNeeded;
}

export function LoginPage(): JSX.Element {
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const [problem, setProblem] = useState<string | null>(null);
  const logIn = async (): Promise<void> => {
    const login: NewLogin = { user, password };
    try {
      setSession((await callApi<Session>('POST', '/console/api/login', login)).session);
    } catch (error) {
      setProblem((error as Error).message);
    }
  };
  return (
    <>
      <PageHeader title="Log in" facts="Use the SASL credentials of one of this cluster's users" />
      <ToolForm onSend={logIn}>
        <Field label="User" value={user} onChange={setUser} isRequired />
        <Field
          label="Password"
          type="password"
          value={password}
          onChange={setPassword}
          isRequired
        />
        <button type="submit" class="main">
          Log in
        </button>
      </ToolForm>
      <ErrorMessage text={problem} />
    </>
  );
}

/** The logout button. It renders nothing if the user is not logged in. */
export function LogoutButton(): JSX.Element | null {
  if (findSession() === null) return null;
  const logOut = async (): Promise<void> => {
    await callApi('DELETE', '/console/api/login').catch(() => {});
    setSession(null);
    location.reload();
  };
  return (
    <button type="button" class="link" onClick={logOut}>
      Log out
    </button>
  );
}
