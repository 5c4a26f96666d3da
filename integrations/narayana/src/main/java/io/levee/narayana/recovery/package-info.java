/**
 * Completes the branches that a failure has left in doubt.
 *
 * <p>Narayana scans the stores and other resources. The databases are handled here, because
 * Narayana takes a branch that a scan does not list for committed, whichever server or user it has
 * asked, and scans only every two minutes.
 */
@Internal
package io.levee.narayana.recovery;

import io.levee.store.Internal;
