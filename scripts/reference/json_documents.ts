import {
  completionScriptDocument,
  helpDocument,
  licensesDocument,
  manualPageDocument,
  versionDocument,
} from "../../src/cli/commands/about/about_documents.ts";
import {
  knownHostsDocument,
  kubeconfigWrittenDocument,
  userDataDocument,
} from "../../src/cli/commands/access/access_documents.ts";
import { adoptionPlanDocument } from "../../src/cli/commands/adopt/adopt_documents.ts";
import { applyPlanDocument } from "../../src/cli/commands/apply/apply_documents.ts";
import {
  assetsExportDocument,
  assetsImportDocument,
  renderReportDocument,
} from "../../src/cli/commands/assets/assets_documents.ts";
import {
  certificateListDocument,
  renewalPlanDocument,
} from "../../src/cli/commands/certs/certs_documents.ts";
import {
  definitionSchemaDocument,
  migrationDocument,
  validationDocument,
} from "../../src/cli/commands/definition/definition_documents.ts";
import { diffDocument } from "../../src/cli/commands/diff/diff_documents.ts";
import {
  drillPlanDocument,
  drillReportDocument,
} from "../../src/cli/commands/drill/drill_documents.ts";
import {
  etcdSnapshotDocument,
  recoveryPlanDocument,
  restorePlanDocument,
  snapshotReportDocument,
} from "../../src/cli/commands/etcd/etcd_documents.ts";
import { imagesDocument } from "../../src/cli/commands/images/images_documents.ts";
import { definitionWrittenDocument } from "../../src/cli/commands/init/init_documents.ts";
import { inspectionDocument } from "../../src/cli/commands/inspect/inspection_documents.ts";
import { installPlanDocument } from "../../src/cli/commands/install/install_documents.ts";
import { logEventDocument, timelineDocument } from "../../src/cli/commands/logs/logs_documents.ts";
import { preflightReportDocument } from "../../src/cli/commands/preflight/preflight_documents.ts";
import { rebootPlanDocument } from "../../src/cli/commands/reboot/reboot_documents.ts";
import { resetPlanDocument } from "../../src/cli/commands/reset/reset_documents.ts";
import { rotationPlanDocument } from "../../src/cli/commands/rotate/rotate_documents.ts";
import { clusterStatusDocument } from "../../src/cli/commands/status/status_document.ts";
import { upgradePlanDocument } from "../../src/cli/commands/upgrade/upgrade_documents.ts";
import {
  verifyPlanDocument,
  verifyReportDocument,
} from "../../src/cli/commands/verify/verify_documents.ts";
import { errorDocument } from "../../src/cli/output/error_documents.ts";
import type { JsonDocument } from "../../src/json_document.ts";
import { progressEventDocument, runSummaryDocument } from "../../src/cli/progress/run_documents.ts";

/** All documents that `--json` prints, sorted by kind. */
export const allDocuments: readonly JsonDocument[] = [
  adoptionPlanDocument,
  applyPlanDocument,
  assetsExportDocument,
  assetsImportDocument,
  certificateListDocument,
  clusterStatusDocument,
  completionScriptDocument,
  definitionSchemaDocument,
  definitionWrittenDocument,
  diffDocument,
  drillPlanDocument,
  drillReportDocument,
  errorDocument,
  etcdSnapshotDocument,
  helpDocument,
  imagesDocument,
  inspectionDocument,
  installPlanDocument,
  knownHostsDocument,
  kubeconfigWrittenDocument,
  licensesDocument,
  logEventDocument,
  manualPageDocument,
  migrationDocument,
  preflightReportDocument,
  progressEventDocument,
  rebootPlanDocument,
  recoveryPlanDocument,
  renderReportDocument,
  renewalPlanDocument,
  resetPlanDocument,
  restorePlanDocument,
  rotationPlanDocument,
  runSummaryDocument,
  snapshotReportDocument,
  timelineDocument,
  upgradePlanDocument,
  userDataDocument,
  validationDocument,
  verifyPlanDocument,
  verifyReportDocument,
  versionDocument,
];
