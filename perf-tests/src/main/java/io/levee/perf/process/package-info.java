/** Reads the use of CPU, memory, disk and network from Linux and from GC logs. */
package io.levee.perf.process;
