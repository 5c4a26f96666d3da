/**
 * What all consistency checks share: the list of findings, and the fingerprints that compare
 * records with their indexes.
 */
@Internal
package io.levee.leveldb.tools.check.findings;

import io.levee.store.Internal;
