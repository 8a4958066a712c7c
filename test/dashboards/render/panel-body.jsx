import {
  applyNullInsertThreshold,
  dateTime,
  getDisplayValueAlignmentFactors,
  getFieldDisplayValues,
} from '@grafana/data';
import { BarGauge, BigValue, TimeSeries, VizRepeater } from '@grafana/ui';
import { TableNG } from '@grafana/ui/unstable';
import { StatusHistory } from './status-history.jsx';

function valuesOf(panel, frames, theme) {
  return getFieldDisplayValues({
    fieldConfig: panel.fieldConfig,
    reduceOptions: panel.options.reduceOptions,
    replaceVariables: (text) => text,
    theme,
    data: frames,
    timeZone: 'utc',
  });
}

/** Grafana's own layout of several values: rows, columns or a grid. */
function Repeated({ panel, frames, width, height, theme, ...layout }) {
  return (
    <VizRepeater
      getValues={() => valuesOf(panel, frames, theme)}
      getAlignmentFactors={getDisplayValueAlignmentFactors}
      source={frames}
      renderCounter={0}
      orientation={panel.options.orientation}
      width={width}
      height={height}
      {...layout}
    />
  );
}

function Bars(props) {
  const bar = ({ value: { display, field, view, colIndex }, ...place }) => (
    <BarGauge
      {...props.panel.options}
      {...place}
      value={display}
      field={field}
      display={view?.getFieldDisplayProcessor(colIndex)}
      theme={props.theme}
    />
  );
  return <Repeated {...props} itemSpacing={10} renderValue={bar} />;
}

function Stat(props) {
  const { options } = props.panel;
  const tile = ({ value, ...place }) => (
    <BigValue
      {...options}
      {...place}
      value={value.display}
      theme={props.theme}
      disableWideLayout={!options.wideLayout}
    />
  );
  return <Repeated {...props} itemSpacing={3} autoGrid renderValue={tile} />;
}

/** Dashed lines, as Grafana's `AnnotationsPlugin` draws them. It is part of the server. */
function drawMarks(plot, marks) {
  const { ctx, bbox } = plot;
  ctx.save();
  ctx.setLineDash([5, 5]);
  for (const { target, series } of marks) {
    ctx.strokeStyle = target.iconColor;
    for (const [seconds] of series.flatMap(({ samples }) => samples).filter(([, value]) => value > 0)) {
      const x = plot.valToPos(seconds * 1000, 'x', true);
      ctx.beginPath();
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
      ctx.stroke();
    }
  }
  ctx.restore();
}

function Lines({ panel, frames, width, height, range, marks, theme }) {
  // The notice of an empty graph is part of Grafana's server, not of its components.
  if (frames.length === 0) {
    const style = {
      width,
      height,
      display: 'grid',
      placeItems: 'center',
      color: theme.colors.text.secondary,
    };
    return <div style={style}>{panel.fieldConfig.defaults.noValue}</div>;
  }
  const timeRange = {
    from: dateTime((range.endSeconds - range.rangeSeconds) * 1000),
    to: dateTime(range.endSeconds * 1000),
    raw: { from: 'now', to: 'now' },
  };
  // Grafana's panel marks the missing steps of each series. The component does so only for the first, and draws other bars too wide.
  const withGaps = frames.map((frame) =>
    applyNullInsertThreshold({
      frame,
      refFieldPseudoMin: timeRange.from.valueOf(),
      refFieldPseudoMax: timeRange.to.valueOf(),
    }),
  );
  return (
    <TimeSeries
      frames={withGaps}
      width={width}
      height={height}
      timeRange={timeRange}
      timeZone="utc"
      legend={panel.options.legend}
      options={panel.options}
    >
      {(config) => void config.addHook('draw', (plot) => drawMarks(plot, marks))}
    </TimeSeries>
  );
}

function Table({ panel, frames, width, height }) {
  return (
    <TableNG
      data={frames[0]}
      width={width}
      height={height}
      sortBy={panel.options.sortBy}
      cellHeight={panel.options.cellHeight}
      fieldConfig={panel.fieldConfig}
      noValue={panel.fieldConfig.defaults.noValue}
    />
  );
}

const bodies = {
  stat: Stat,
  timeseries: Lines,
  table: Table,
  bargauge: Bars,
  'status-history': StatusHistory,
};

export function PanelBody(props) {
  const Body = bodies[props.panel.type];
  return <Body {...props} />;
}
