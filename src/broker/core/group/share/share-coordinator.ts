/** Dispatches the group coordinator's share group commands. */
import { unreachable } from '../../../../base/assert.ts';
import type { Decision } from '../group-state.ts';
import type { ShareRequest } from './share-command.ts';
import { describeShareGroup } from './share-describe.ts';
import { shareHeartbeat } from './share-heartbeat.ts';
import { alterShareOffsets, deleteShareOffsets } from './share-offsets.ts';
import { listShareStates, onShareInitialized, onShareStatesDeleted } from './share-states.ts';

export function decideShare(d: Decision, command: ShareRequest): void {
  switch (command.kind) {
    case 'shareHeartbeat':
      shareHeartbeat(d, command);
      return;
    case 'shareDescribe':
      describeShareGroup(d, command);
      return;
    case 'shareInitialized':
      onShareInitialized(d, command);
      return;
    case 'shareListStates':
      listShareStates(d, command);
      return;
    case 'shareAlterOffsets':
      alterShareOffsets(d, command);
      return;
    case 'shareDeleteOffsets':
      deleteShareOffsets(d, command);
      return;
    case 'shareStatesDeleted':
      onShareStatesDeleted(d, command);
      return;
    default:
      unreachable(command);
  }
}
