/** The names are X500Principal.getEncoded and getName of Java 17. */
import { expect, it } from 'vitest';
import { readDer } from '../../../src/base/der/der.ts';
import { nameText } from '../../../src/platform/tls/distinguished-name.ts';

it.each([
  [
    'MFQxEzARBgoJkiaJk/IsZAEZFgNjb20xCjAIBgNVBAgTAVkxGzAIBgNVBAMTAXgwDwYKCZImiZPyLGQBARMBdTEUMBIGCSqGSIb3DQEJARYFYUBiLmM=',
    '1.2.840.113549.1.9.1=#16056140622e63,CN=x+UID=u,ST=Y,DC=com',
  ],
  ['MA4xDDAKBgNVBAMMA2EAYg==', 'CN=a\\00b'],
  [
    'MEIxFzAVBgNVBAoMDmErYj1jIzxkPjsiZVxmMRQwEgYDVQQLEwtsZWFkICB0cmFpbDERMA8GA1UEAwwIWm/DqyDmnbE=',
    'CN=Zoë 東,OU=lead  trail,O=a\\+b\\=c\\#\\<d\\>\\;\\"e\\\\f',
  ],
  [
    'MDkxDDAKBgNVBAoTA2EgYjEMMAoGA1UECRMDcyB0MQ4wDAYDVQQDDAUjaGFzaDELMAkGA1UEBRMCMTI=',
    '2.5.4.5=#13023132,CN=\\#hash,STREET=s t,O=a b',
  ],
])('a distinguished name is written as Java writes it', (encoded, text) => {
  expect(nameText(readDer(Buffer.from(encoded, 'base64')))).toBe(text);
});
