/** The Helm that masters download. Several other projects that download the same files pin the same checksums. */
export const helm = {
  version: "4.3.2",
  sha256: {
    amd64: "d1c0278d46beab79582d7e50f5b3dc206944ba8e577cde618513fd07daa53983",
    arm64: "df31cb61680ef728f82c770e5280dd565617bee6b039d37e85c677288be4bbb0",
  },
};

/** The default of earlier releases of hakube. It gets no security fixes after {@link helm3End}. */
export const helm3 = {
  version: "3.22.0",
  sha256: {
    amd64: "1e4ab49e429626cf6c6958d914248b78c9730803c2751b87627e171dc800e7bb",
    arm64: "f14e804dfee240f55525b667488fe9adca349e63e00c9af634c0beb1421ac310",
  },
};

/** https://helm.sh/blog/helm-v3-end-of-life/ */
export const helm3End = "2027-02-10";

/** Packs and mirrors of running clusters have these, so never remove one. */
export const earlierHelms: readonly typeof helm[] = [helm3];
