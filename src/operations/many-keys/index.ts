/** many-keys/: the only way to write many keys, with the guards inside. */
export {
  type AdmitDependencies,
  type AdmitOptions,
  type Admission,
  admitWrites,
  exempt,
  exemptWriter,
  type User,
  writingOrder,
} from './admit.ts';
