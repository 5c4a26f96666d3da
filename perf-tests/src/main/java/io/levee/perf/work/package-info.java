/**
 * The kinds of work, and the metrics that each reports.
 *
 * <p>Work sees only one {@linkplain io.levee.perf.peer peer}. It does not depend on other peers,
 * rounds or goals.
 */
package io.levee.perf.work;
