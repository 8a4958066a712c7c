// Grafana doesn't publish this panel, so this follows its layout (public/app/core/components/TimelineChart). Names and colors
// come from Grafana's own code.
import { dateTime, formattedValueToString, getFieldDisplayName } from '@grafana/data';
import { VizLayout, VizLegend } from '@grafana/ui';

const daySeconds = 86_400;
const axisPixels = 22;
const pixelsPerLetter = 6.5;

function legendOf({ config, display }) {
  const { steps } = config.thresholds;
  const text = (value) => formattedValueToString(display(value));
  return steps.map(({ value, color }, i) => ({
    label: i === 0 ? `< ${text(steps[1].value)}` : `${text(value)}+`,
    color,
    yAxis: 1,
  }));
}

function Cells({ panel, frames, width, height, range: { endSeconds, rangeSeconds, stepSeconds }, theme }) {
  const names = frames.map((frame) => getFieldDisplayName(frame.fields[1], frame));
  const left = 16 + pixelsPerLetter * Math.max(...names.map(({ length }) => length));
  const perSecond = (width - left) / (rangeSeconds + stepSeconds);
  const xOf = (seconds) => width - (endSeconds - seconds) * perSecond;
  const row = (height - axisPixels) / frames.length;
  const today = endSeconds - (endSeconds % daySeconds);
  const days = Array.from(
    { length: Math.floor(rangeSeconds / daySeconds) },
    (_, i) => today - i * daySeconds,
  );
  return (
    <svg
      width={width}
      height={height}
      fontSize={12}
      fill={theme.colors.text.primary}
      role="img"
      aria-label={panel.title}
    >
      {frames.map(({ fields: [time, field] }, i) => (
        <g key={names[i]} transform={`translate(0 ${i * row})`}>
          <text x={left - 16} y={row / 2 + 4} textAnchor="end">
            {names[i]}
          </text>
          {time.values.map((timeMs, at) => (
            <rect
              key={timeMs}
              x={xOf(timeMs / 1000)}
              y={(row * (1 - panel.options.rowHeight)) / 2}
              width={stepSeconds * perSecond * panel.options.colWidth}
              height={row * panel.options.rowHeight}
              fill={field.display(field.values[at]).color}
              shapeRendering="crispEdges"
            />
          ))}
        </g>
      ))}
      {days.map((seconds) => (
        <text key={seconds} x={xOf(seconds)} y={height - 6} textAnchor="middle">
          {dateTime(seconds * 1000)
            .utc()
            .format('MM/DD')}
        </text>
      ))}
    </svg>
  );
}

export function StatusHistory(props) {
  const { panel, frames, width, height } = props;
  if (frames.length === 0) return null;
  const legend = (
    <VizLayout.Legend placement="bottom">
      <VizLegend {...panel.options.legend} items={legendOf(frames[0].fields[1])} readonly />
    </VizLayout.Legend>
  );
  return (
    <VizLayout width={width} height={height} legend={legend}>
      {(inner, innerHeight) => <Cells {...props} width={inner} height={innerHeight} />}
    </VizLayout>
  );
}
