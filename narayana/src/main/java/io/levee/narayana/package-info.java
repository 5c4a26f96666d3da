/**
 * Runs XA transactions over Levee stores and databases with Narayana, in a program that has no
 * transaction manager yet. Start with {@link io.levee.narayana.Narayana}.
 */
package io.levee.narayana;
