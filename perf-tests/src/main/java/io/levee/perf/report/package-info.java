/**
 * Presents results. It depends only on {@linkplain io.levee.perf.result their values}, and not on
 * the code that measures.
 */
package io.levee.perf.report;
