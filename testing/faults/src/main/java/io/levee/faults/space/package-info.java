/** The campaign {@code space}: disk use must follow the backlog. */
package io.levee.faults.space;
