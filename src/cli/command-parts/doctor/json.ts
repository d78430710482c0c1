/** The report of `doctor` as a document. */
import type {
  CheckEntry,
  DoctorJson,
  EvidenceEntry,
  Measured,
  PastEventEntry,
} from '../../printers/documents/doctor.ts';
import { jsonObject, type Shape, type Struct, structOf } from '../../printers/shapes/struct.ts';
import { printable } from '../../../base/index.ts';
import {
  type CheckResult,
  type DoctorReport,
  type Finding,
  hasPassed,
  type MemberEvidence,
} from '../../../operations/doctor/report.ts';

/** One entry for each check that has passed, for each finding and for each skip. */
export function doctorShape(report: DoctorReport): Shape {
  const { isOk, results, tookMs, overview } = report;
  const firstFix = report.findings.find(({ fix }) => fix !== undefined)?.fix;
  const history = results
    .flatMap((result) => result.history ?? [])
    .map(({ member, kind, count, text, firstTime, lastTime }) =>
      jsonObject<PastEventEntry>({ member, kind, count, text, first_time: firstTime, last_time: lastTime }),
    );
  return jsonObject<DoctorJson>({
    ok: isOk,
    checks: results.flatMap(entriesOf),
    history: history.length === 0 ? undefined : history,
    evidence: report.evidence?.map(evidenceShape),
    time: overview?.time,
    cluster_id: overview?.clusterId,
    members: overview?.members.map(({ name, id, role, version, dbSize, uptimeMs }) =>
      jsonObject({ name, id, role, version, db_size: dbSize, uptime_ms: uptimeMs }),
    ),
    first_fix: firstFix && printable(firstFix),
    took_ms: Math.round(tookMs),
  });
}

function entriesOf(result: CheckResult): Struct<CheckEntry>[] {
  const { check, measured, findings, skipped } = result;
  const all: (Omit<Finding, 'level' | 'code'> & Pick<CheckEntry, 'level' | 'code'>)[] = [
    ...findings,
    ...skipped.map((skip) => ({ ...skip, level: 'skipped' as const })),
  ];
  const remarks = all.map(({ member, level, code, text, fix, edits, values }) =>
    jsonObject<CheckEntry>({
      check,
      member,
      level,
      code,
      text,
      fix,
      edits: edits?.map(({ flag, value }) => jsonObject({ flag, value })),
      values: values && structOf(values),
    }),
  );
  if (!hasPassed(result)) return remarks;
  const each = measured.map(({ member, values }) => jsonObject<Measured>({ member, values: structOf(values) }));
  const values = measured[0] && structOf(measured[0].values);
  return [jsonObject({ check, level: 'ok', code: 'ok', values, measured: values && each }), ...remarks];
}

function evidenceShape(evidence: MemberEvidence): Struct<EvidenceEntry> {
  const { member, state, version, program, user, lastEnd: end, probes, listens, data } = evidence;
  return jsonObject<EvidenceEntry>({
    member,
    state,
    version,
    program,
    user,
    end_count: evidence.endCount,
    last_end:
      end &&
      jsonObject({
        kind: end.kind,
        text: end.text,
        exit_code: end.exitCode,
        signal: end.signal,
        ago_ms: end.agoMs,
        lasted_ms: end.lastedMs,
      }),
    run: evidence.isOfEndedRun ? 'ended' : 'present',
    lines: evidence.lines.map(({ kind, text, fields, count }) => jsonObject({ kind, text, fields, count })),
    settings: evidence.settings.map(({ name, value, origin, file }) => jsonObject({ name, value, origin, file })),
    names: evidence.names.map(({ name, addresses }) => jsonObject({ name, addresses })),
    probes,
    client_listeners: listens?.client,
    peer_listeners: listens?.peer,
    ports: evidence.ports.map(({ port, holder, host, pid, program: name, service }) =>
      jsonObject({ port, holder, host, pid, program: name, service }),
    ),
    data:
      data &&
      jsonObject({
        path: data.path,
        state: data.state,
        owner: data.owner,
        mode: data.mode,
        parts: data.parts.map(({ path, bytes }) => jsonObject({ path, size: bytes })),
        free_size: data.freeBytes,
        alarms: data.alarms,
      }),
  });
}
