async function printLabel({ body }) {
  const response = await fetch(`${process.env.PROVIDER_URL}/${JSON.parse(body).id}`, { method: 'POST' });
  if (!response.ok) throw new Error(`the provider answered ${response.status}`);
}

function consume(event, _context, callback) {
  Promise.all(event.Records.map(printLabel)).then(() => callback(null, 'printed'), callback);
}

exports.handler = consume;
