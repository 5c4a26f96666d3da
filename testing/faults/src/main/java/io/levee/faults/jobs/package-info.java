/** Work queues of an embedded store, whose process is killed or loses power again and again. */
package io.levee.faults.jobs;
