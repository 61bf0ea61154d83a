package io.quorate.chaos.report;

import io.quorate.platform.html.Markup;
import java.util.function.IntToDoubleFunction;

/**
 * Converts the values of a chart to SVG paths, with a constant value for each time bucket.
 *
 * @param axis the time axis
 * @param widthNanos the width of a bucket
 * @param buckets the number of buckets
 * @param top the position of {@code max} in pixels
 * @param bottom the position of {@code min}
 * @param min the smallest visible value
 * @param max the largest visible value
 */
record Plot(
    TimeAxis axis,
    long widthNanos,
    int buckets,
    double top,
    double bottom,
    double min,
    double max) {

  /** Returns the position of a value. Values outside of the range are at its edge. */
  double y(double number) {
    double part = Math.min(1, Math.max(0, (number - min) / (max - min)));
    return bottom - part * (bottom - top);
  }

  /** Returns the area between two curves, without the buckets in which it is empty. */
  String area(IntToDoubleFunction low, IntToDoubleFunction high) {
    StringBuilder path = new StringBuilder();
    int begin = 0;
    for (int i = 0; i <= buckets; i++) {
      boolean isArea = i < buckets && high.applyAsDouble(i) > low.applyAsDouble(i);
      if (!isArea) {
        closed(path, begin, i, low, high);
        begin = i + 1;
      }
    }
    return path.toString();
  }

  private void closed(
      StringBuilder path, int from, int to, IntToDoubleFunction low, IntToDoubleFunction high) {
    if (from == to) {
      return;
    }
    steps(path, "M", from, to, high);
    for (int i = to - 1; i >= from; i--) {
      double y = y(low.applyAsDouble(i));
      path.append('L')
          .append(SvgPicture.at(right(i), y))
          .append('H')
          .append(Markup.number(left(i)));
    }
    path.append('Z');
  }

  /** Returns a line, with a gap for each NaN. */
  String line(IntToDoubleFunction height) {
    StringBuilder path = new StringBuilder();
    int begin = 0;
    for (int i = 0; i <= buckets; i++) {
      if (i == buckets || Double.isNaN(height.applyAsDouble(i))) {
        steps(path, "M", begin, i, height);
        begin = i + 1;
      }
    }
    return path.toString();
  }

  private void steps(
      StringBuilder path, String first, int from, int to, IntToDoubleFunction height) {
    String move = first;
    for (int i = from; i < to; i++) {
      path.append(move).append(SvgPicture.at(left(i), y(height.applyAsDouble(i))));
      path.append('H').append(Markup.number(right(i)));
      move = "L";
    }
  }

  double left(int bucket) {
    return axis.x(bucket * widthNanos);
  }

  double right(int bucket) {
    return axis.x((bucket + 1) * widthNanos);
  }
}
