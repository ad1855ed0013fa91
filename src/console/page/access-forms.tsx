/** The forms that add SCRAM users, ACLs and quotas. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { AclOperation, CLUSTER_NAME, ResourceType } from '../../protocol/acl.ts';
import type { Acl, NewQuota, NewUser } from '../api-types.ts';
import { callApi, pathOf } from './api-client.ts';
import { Dialog } from './changes/dialog.tsx';
import { Field, Select } from './components.tsx';

/** The label of the add button of each cluster table, and its dialog, by table name. */
export const ADD_DIALOGS: { readonly [table: string]: readonly [string, () => JSX.Element] } = {
  users: ['New user', NewUserDialog],
  acls: ['New ACL', NewAclDialog],
  quotas: ['New quota', NewQuotaDialog],
};

const MECHANISMS = [
  ['SCRAM-SHA-512', 'SCRAM-SHA-512'],
  ['SCRAM-SHA-256', 'SCRAM-SHA-256'],
] as const;

function NewUserDialog(): JSX.Element {
  const [user, setUser] = useState('');
  const [password, setPassword] = useState('');
  const [mechanism, setMechanism] = useState('SCRAM-SHA-512');
  const add = async (): Promise<string> => {
    const made: NewUser = { user: user.trim(), password, mechanism };
    await callApi('POST', pathOf('sheet', 'users'), made);
    return `Set the ${mechanism} password of ${made.user}`;
  };
  return (
    <Dialog title="Create or update a SCRAM user" action="Set" work={add}>
      <Field label="Name" value={user} onChange={setUser} isRequired />
      <Field label="Password" type="password" value={password} onChange={setPassword} isRequired />
      <Select label="Mechanism" value={mechanism} choices={MECHANISMS} onChange={setMechanism} />
    </Dialog>
  );
}

/** Returns the choices of an ACL enum, without the values that are valid only in a filter. */
function namesOf(numbers: { readonly [name: string]: number }): (readonly [string, string])[] {
  const names = Object.keys(numbers).filter((it) => it !== 'UNKNOWN' && it !== 'ANY');
  return names.map((it) => [it, it]);
}

const RESOURCE_TYPES = namesOf(ResourceType);
const OPERATIONS = namesOf(AclOperation);
const PERMISSIONS = [
  ['ALLOW', 'Allow'],
  ['DENY', 'Deny'],
] as const;
const PATTERNS = [
  ['LITERAL', 'Literal'],
  ['PREFIXED', 'Prefixed'],
] as const;

const INITIAL_ACL: Acl = {
  principal: '',
  host: '*',
  permission: 'ALLOW',
  operation: 'READ',
  resourceType: 'TOPIC',
  resourceName: '',
  patternType: 'LITERAL',
};

/** Creates the ACL that the form describes. A bare user name gets the type `User`, and the cluster has a fixed name. */
async function createAcl(acl: Acl): Promise<string> {
  const principal = acl.principal.trim();
  await callApi('POST', pathOf('sheet', 'acls'), {
    ...acl,
    principal: principal.startsWith('User:') ? principal : `User:${principal}`,
    ...(acl.resourceType === 'CLUSTER' && { resourceName: CLUSTER_NAME, patternType: 'LITERAL' }),
  } satisfies Acl);
  return `Added an ACL for ${principal}`;
}

function NewAclDialog(): JSX.Element {
  const [acl, setAcl] = useState(INITIAL_ACL);
  const change =
    (field: keyof Acl) =>
    (value: string): void =>
      setAcl({ ...acl, [field]: value });
  const isCluster = acl.resourceType === 'CLUSTER';
  return (
    <Dialog title="Add an ACL" action="Add" work={() => createAcl(acl)}>
      <Field
        label="User"
        value={acl.principal}
        onChange={change('principal')}
        placeholder="alice, or * for all"
        isRequired
      />
      <Field label="Host" value={acl.host} onChange={change('host')} isRequired />
      <div class="pair">
        <Select
          label="Permission"
          value={acl.permission}
          choices={PERMISSIONS}
          onChange={change('permission')}
        />
        <Select
          label="Operation"
          value={acl.operation}
          choices={OPERATIONS}
          onChange={change('operation')}
        />
      </div>
      <Select
        label="Resource"
        value={acl.resourceType}
        choices={RESOURCE_TYPES}
        onChange={change('resourceType')}
      />
      {!isCluster && (
        <div class="pair">
          <Select
            label="Pattern type"
            value={acl.patternType}
            choices={PATTERNS}
            onChange={change('patternType')}
          />
          <Field
            label="Name"
            value={acl.resourceName}
            onChange={change('resourceName')}
            placeholder="* for all"
            isRequired
          />
        </div>
      )}
    </Dialog>
  );
}

const QUOTAS = [
  ['producer_byte_rate', 'Produce rate (bytes per second)'],
  ['consumer_byte_rate', 'Fetch rate (bytes per second)'],
  ['request_percentage', 'Request time (percent of one thread)'],
  ['controller_mutation_rate', 'Partitions created or deleted per second'],
  ['connection_creation_rate', 'Connections per second from an IP address'],
] as const;

/**
 * The quota form. In Kafka, the connection rate quota applies only to IP addresses, and the others only to users and
 * client ids.
 */
function NewQuotaDialog(): JSX.Element {
  const [quota, setQuota] = useState('producer_byte_rate');
  const [user, setUser] = useState('');
  const [clientId, setClientId] = useState('');
  const [ip, setIp] = useState('');
  const [value, setValue] = useState('');
  const isOfAddress = quota === 'connection_creation_rate';
  const add = async (): Promise<string> => {
    const names = isOfAddress ? { ip } : { user, clientId };
    const given = Object.entries(names).filter(([, name]) => name.trim() !== '');
    // `*` selects the default entity.
    const entity = given.map(([type, name]) => [type, name.trim() === '*' ? null : name.trim()]);
    const made: NewQuota = { ...Object.fromEntries(entity), quota, value: Number(value) };
    await callApi('POST', pathOf('sheet', 'quotas'), made);
    return `Set ${quota} to ${value}`;
  };
  return (
    <Dialog title="Set a client quota" action="Set" work={add}>
      <Select label="Quota" value={quota} choices={QUOTAS} onChange={setQuota} />
      {isOfAddress ? (
        <Field label="IP address" value={ip} onChange={setIp} placeholder="* for the default" />
      ) : (
        <div class="pair">
          <Field label="User" value={user} onChange={setUser} placeholder="* for the default" />
          <Field label="Client id" value={clientId} onChange={setClientId} placeholder="any" />
        </div>
      )}
      <Field label="Limit" type="number" value={value} onChange={setValue} isRequired />
    </Dialog>
  );
}
