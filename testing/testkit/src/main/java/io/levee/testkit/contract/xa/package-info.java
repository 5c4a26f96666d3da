/** Contracts for XA branches: prepare, commit, roll back and heuristic outcomes. */
@Internal
package io.levee.testkit.contract.xa;

import io.levee.store.Internal;
