/** Pins the names that scripts, configuration files and dashboards depend on. */
package io.levee.compatibility.pin;
