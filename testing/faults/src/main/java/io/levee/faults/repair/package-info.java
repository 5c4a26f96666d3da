/** The campaign {@code repair}: a repair must report every message that it loses. */
package io.levee.faults.repair;
