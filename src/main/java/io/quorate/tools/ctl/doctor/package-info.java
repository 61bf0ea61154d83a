/**
 * {@code quorate ctl doctor}. {@code FactCollector} collects {@code Facts}, and is the only class
 * that uses the network. {@code Diagnosis} turns them into findings without I/O or clocks, and
 * {@code DoctorText} and {@code Bundle} write them.
 */
@NullMarked
package io.quorate.tools.ctl.doctor;

import org.jspecify.annotations.NullMarked;
