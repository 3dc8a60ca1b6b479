/** A test that runs in the lab, for example a fault or an operation. */
export interface LabTest {
  /** A short and stable name for the command line. */
  readonly id: string;
  /** Describes what the test does. */
  readonly what: string;
  /** Arguments of `lab build` for what the test needs in addition, such as an older release. */
  readonly build?: readonly string[];
}

export interface LabResult {
  readonly id: string;
  readonly ok: boolean;
  readonly seconds: number;
}

/** The results of one run. */
export interface LabRun {
  /** ISO 8601. */
  readonly date: string;
  readonly results: readonly LabResult[];
}
