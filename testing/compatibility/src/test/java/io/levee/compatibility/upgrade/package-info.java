/** Upgrades a broker and a running cluster from the recorded jars of the baseline. */
package io.levee.compatibility.upgrade;
